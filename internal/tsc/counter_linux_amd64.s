#include "go_asm.h"
#include "textflag.h"

// func read() uint64
TEXT ·read(SB),NOSPLIT,$0-8
	CMPB ·readFence(SB), $const_lfence
	JNE  both
	LFENCE // earlier loads and locked instructions have completed
	RDTSC
	LFENCE // later loads have not started
done:
	SHLQ $32, DX
	ORQ  DX, AX
	MOVQ AX, ret+0(FP)
	RET
both:
	MFENCE
	LFENCE
	RDTSC
	MFENCE
	LFENCE
	JMP  done

// func cpuid(leaf uint32) (r cpuidResult)
TEXT ·cpuid(SB),NOSPLIT,$0-24
	MOVL leaf+0(FP), AX
	XORL CX, CX
	CPUID
	MOVL AX, r_eax+8(FP)
	MOVL BX, r_ebx+12(FP)
	MOVL CX, r_ecx+16(FP)
	MOVL DX, r_edx+20(FP)
	RET
