//go:build unix

package postgres

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
)

// tableNames are as a client writes them. Every table has the same columns.
var tableNames = []string{
	"users", "Roles", `"Users"`, `"from"`, `"a ""b"" (c"`, "update", "rows", "share", "recursive", "conflict", "Été",
	"s.users", "s.select", `"S"."join"`, strings.Repeat("long", 17),
}

func tablesSchema() string {
	sql := `create schema s; create schema "S";`
	for _, name := range tableNames {
		sql += "create table " + name + ` (id int primary key, "from" int, "join" int, update int, values int);`
	}
	return sql
}

// grammar generates statements. <rule> stands for one of the rule's choices, and @ for an
// alias that is new in each choice. The first choice ends the recursion soonest. Every query
// has the single column id. CTEs are named after tables, so a name is valid in any scope.
var grammar = map[string][]string{
	"statement": {
		"<query>", "<query>", "<query>", "<write>", "<write>", "<with> <write>", "<merge>", "with <cte> <merge>",
		"with <name> as (<write> returning 1 as id) <select>", "<write> returning <value> <label>",
		"select <value> <label>, <value> <label> from <from>", "explain (analyze, costs off) <query>", "explain analyze <write>",
		"declare c no scroll cursor without hold for <query>", "copy (<query>) to stdout with (format csv)", "copy <table> (id) to stdout",
		"table <relation> <lock>", "select 1 into temp scratch from <from>", "create temp table scratch (a) as <query> with data",
		"truncate <relation>, <table> restart identity",
	},
	"write": {
		"insert into <table> (id) values (<value>) on conflict do nothing",
		"insert into <table> as @ (id) overriding system value <query> on conflict (id) where true do update set update = <value> where <test>",
		"insert into <table> (<query>)",
		`update <relation> set "from" = <value> <where>`,
		"update <relation> @ set (update, values) = (select 1, 2 from <from>) from <from> <where>",
		"delete from <relation> <where>",
		"delete from <relation> as @ using <from> <where>",
	},
	"merge": {
		"merge into <table> @ using <item> on <test> when matched and <test> then delete when not matched then do nothing",
		"merge into <table> as @ using <join> on <test> when matched then update set update = <value> when not matched then insert (id) values (<value>)",
	},
	"query": {
		"<select>", "<select> <tail>", "<locking>", "<locking>", "<with> <select> <tail>", "<with> <locking>", "(<query>)",
		"<select> <setop> <select> <tail>", "(<select> <tail>) <setop> (<with> <select>)", "(<select>) <tail>",
		"select distinct on (1) 1 as id from <from>",
		"select percentile_disc(0.5) within group (order by 1) filter (where <test>) as id from <from> group by () having <test>",
		"select (rank() over w)::int id from <from> window w as (order by <value>), users as (w)",
	},
	"select": {"select @.id from <relation> @", "SELECT <value> AS id FROM <from> <where>", "select/* from x */1 id -- join y\nfrom <from> <where>", "select <value> id"},
	"locking": {
		"<select> <lock>", "<select> <tail> <lock> skip locked", "(<select>) <lock> nowait limit 1", "<select> for read only",
		"select 1 id from <from>, <table> @ <where> <lock> of @", "select 1 id from (<select>) @, <from> <lock> of @",
		"select 1 id from (s.users cross join <item>), <table> @, <item> <lock> of users <lock> of @",
	},
	"lock":  {"for update", "for share", "FOR NO KEY UPDATE", "for key share"},
	"setop": {"union", "union all", "intersect", "except distinct"},
	"tail":  {"limit 1", "order by 1 using < limit <value>", "order by id desc nulls last offset 0 rows fetch first 1 row only"},
	"with": {
		"with <cte>", "with <cte>, <cte>", "with recursive <cte>, <cte>",
		"with recursive roles (id) as (<select> union all select id from roles where false) search depth first by id set o cycle id set c using p, <cte>",
	},
	"cte":  {"<name> as (<query>)", "<name> (id) as materialized (<query>)", "<name> as not materialized (<select>)"},
	"name": {"users", "roles", `"Users"`, `"from"`, "update", "recursive"},
	"from": {"<item>", "<join>", "<join>, <item>", "<item>, <item>"},
	"item": {
		"<relation> @", "<relation> as @", "<name> @", "<table> @ (id)", "(<query>) @", "lateral (<query>) as @", "(<join>)", "((<join>)) @",
		"(table <relation>) @", "(values (<value>)) @ (id)", "s.users @ tablesample system (<value>) repeatable (1)", "<function>",
	},
	"function": {
		"current_date @", "generate_series(1, <value>) with ordinality @ (id)", "left('a', <value>) @",
		"rows from (unnest(array(<query>)), abs(1)) @", "pg_catalog.json_to_record('{}') as @ (id int)",
	},
	"join": {
		"<item> cross join <item>", "<item> join <item> on <test>", "<item> LEFT OUTER JOIN <item> ON <test>", "<join> inner join <item> on <test>",
		"<item> join <item> right join <item> on <test> on <test>", "<table> @ natural full join (<query>) @b", "(<query>) @ join <table> @b using (id) as @c",
	},
	"relation": {"<table>", "<table>", "only <table>", "only (<table>)", "<table> *"},
	"table":    append([]string{"public.users", "shop.public.roles", `public . "from"`}, tableNames...),
	"where":    {"", "where <test>"},
	"test": {
		"true", "<value> is distinct from <value>", "<value> is not distinct from 1", "exists (<query>)", "<value> in (<query>)", "1 = any (<query>)",
		"(<test> or not <test>)", "left('from t', 1) <> right($$ join u $$, <value>)", "array[1, <value>] is not null",
		"exists (select @.from, @.join <label>, (@).from, update, (values) from s.users @)",
		"now()::timestamp(0) with time zone is not null", "collation for ('a'::text) > ''",
	},
	"value": {
		"1", "2", "coalesce((<query>), 1)", "coalesce(((<query>) + 1), 1)", "case when <test> then <value> else 1 end", "cast(<value> as int)",
		"extract(quarter from now())::int", "length(substring((select 'a') for <value>))", "length(trim(both from E'\\' from t'))",
	},
	"label": {"", "as from", "as for", "AS where", "as into", "as union", "join", "table", "update", "case", `"from"`},
}

type generator struct {
	rand    *rand.Rand
	aliases int
	used    []string // the choices so far
}

func (g *generator) expand(rule string, depth int) string {
	choices := grammar[rule]
	choice := choices[g.rand.IntN(len(choices))]
	if depth <= 0 && strings.Contains(choice, "<") {
		choice = choices[0]
	}
	g.used = append(g.used, choice)
	g.aliases++
	return ruleName.ReplaceAllStringFunc(strings.ReplaceAll(choice, "@", fmt.Sprint("x", g.aliases)), func(name string) string {
		return g.expand(strings.Trim(name, "<>"), depth-1)
	})
}

var ruleName = regexp.MustCompile(`<\w+>`)
