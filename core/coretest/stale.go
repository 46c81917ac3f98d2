package coretest

import "xidlab/core"

// askStaleMarks checks the promise of a session with the method ToleratesStaleMarks. Other sessions make none.
func askStaleMarks(t *trial) {
	only, _ := core.AsSessionsOnly(t.m)
	var mark core.Xid
	writer, reader := connection{t, only.Design.Open(func(_, stamp core.Xid) { mark = stamp }), "writer"}, t.connect()
	defer writer.session.Close()
	defer reader.session.Close()
	if _, ok := reader.session.(interface{ ToleratesStaleMarks() }); !ok {
		return
	}
	var lost, committed []core.Xid
	for i := range 40 {
		mark = writer.begin()
		x, s := mark, reader.retain()
		if i%3 == 0 {
			writer.rollback()
			mark = core.None
		} else {
			writer.commit()
		}
		if mark != x {
			lost = append(lost, x)
		}
		for _, x := range lost {
			if _, err := s.Lookup(x); err != nil {
				t.fail("%s.Lookup(%s) returned the error %v, although the session tolerates stale marks",
					s.name, name(x), err)
			}
		}
		for _, older := range committed {
			t.includes(s, older)
		}
		if mark != core.None {
			t.hides(s, mark)
			committed = append(committed, mark)
		}
		reader.release()
		t.forget()
	}
}
