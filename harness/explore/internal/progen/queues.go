package progen

import (
	"slices"
	"strconv"
	"strings"
)

// A client is the part of one thread in a program of queues. Each # becomes a number of its own.
type client struct{ setup, calls string }

var (
	committer = client{"x#=Begin", "Commit(x#)"}
	aborter   = client{"x#=Begin", "Rollback(x#)"}
	beginner  = client{"", "Begin"}
	allocator = client{"", "AllocateCommitted"}
	reader    = client{"", "Snapshot"}
	guarder   = client{"", "g#=Retain Release(g#)"}
	grouper   = client{"x#=Begin y#=Begin", "CommitGroup(x#,y#)"}
	session   = client{"x#=c#.Begin", "c#.Commit(x#)"}

	writer    = client{"", "x#=Begin Commit(x#)"}
	canceller = client{"", "x#=Begin Rollback(x#)"}
)

// crowds let several threads wait behind one leader.
var crowds = [][]client{
	{committer, committer, committer, committer},
	{aborter, aborter, aborter, aborter},
	{committer, committer, aborter, aborter},
	{committer, committer, committer, reader},
	{committer, reader, reader, reader},
	{committer, guarder, guarder, guarder},
	{beginner, beginner, beginner, beginner},
	{allocator, allocator, allocator, allocator},
	{grouper, grouper, committer, committer},
	{session, session, session, session},
	{committer, committer, committer, committer, committer},
}

// bursts are the numbers of threads and of their rounds. They outrun a goroutine that drains a small channel.
var bursts = []struct{ threads, rounds int }{{3, 2}, {1, 20}}

func queues(has func(string) bool, _ uint64) (texts []string) {
	add := func(clients []client, rounds int) {
		var setup, threads []string
		for i, c := range clients {
			var calls []string
			for round := range rounds {
				number := strconv.Itoa(i*rounds + round + 1)
				setup = append(setup, strings.Fields(strings.ReplaceAll(c.setup, "#", number))...)
				calls = append(calls, strings.ReplaceAll(c.calls, "#", number))
			}
			threads = append(threads, strings.Join(calls, " "))
		}
		text := strings.Join(setup, " ") + "; " + strings.Join(threads, " || ")
		if !slices.ContainsFunc([]string{"Retain", "CommitGroup"}, func(op string) bool { return strings.Contains(text, op) && !has(op) }) {
			texts = append(texts, text)
		}
	}
	for _, clients := range crowds {
		add(clients, 1)
	}
	for _, b := range bursts {
		for _, c := range []client{writer, canceller, reader, guarder} {
			add(slices.Repeat([]client{c}, b.threads), b.rounds)
		}
	}
	return texts
}
