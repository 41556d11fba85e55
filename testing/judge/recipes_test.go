package main

import (
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
)

// The model must accept what the recipes may do, and reject each violation of their guarantees.
func TestModel(t *testing.T) {
	for _, test := range []struct {
		name    string
		valid   bool
		history string
	}{
		{"hand-over", true, "acquire 1 0 1; write 1 2 3; release 1 4 8; acquire 2 2 6; read 1 7 8"},
		{"expired lease", true, "acquire 1 0 1; release 1 2 -1; acquire 2 3 4; maybe-write 1 5 -1; read 0 6 7"},
		{"unknown write that was applied", true, "acquire 1 0 1; maybe-write 1 2 -1; release 1 3 4; read 1 5 6"},
		{"two holders", false, "acquire 1 0 1; acquire 2 2 3; release 1 4 5; release 2 4 5"},
		{"token decreases", false, "acquire 2 0 1; release 2 2 3; acquire 1 4 5"},
		{"write of a former holder", false, "acquire 1 0 1; release 1 2 -1; acquire 2 3 4; write 1 5 6"},
		{"late write", false, "acquire 1 0 1; maybe-write 1 2 -1; release 1 3 4; acquire 2 5 6; read 0 7 8; read 1 9 10"},
		{"lost write", false, "acquire 1 0 1; write 1 2 3; release 1 4 5; read 0 6 7"},
		{"unknown additions", true, "add 1 0 1; maybe-add 0 2 2; maybe-add 0 2 2; add 3 4 5; count 4 6 7"},
		{"duplicate result", false, "add 1 0 3; add 1 1 2"},
		{"addition applied twice", false, "add 1 0 1; maybe-add 0 2 2; add 4 4 5"},
		{"lost addition", false, "add 1 0 1; add 2 2 3; count 1 4 5"},
	} {
		histories := map[string][]porcupine.Operation{}
		if err := parse("x "+strings.ReplaceAll(test.history, "; ", "\nx "), 0, histories); err != nil {
			t.Fatal(err)
		}
		if porcupine.CheckOperations(model, histories["x"]) != test.valid {
			t.Errorf("%s: expected valid=%v", test.name, test.valid)
		}
	}
}
