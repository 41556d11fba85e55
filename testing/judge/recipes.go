package main

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

// A step is the input and the result of one operation on a lock or a counter. README.md describes the kinds.
type step struct {
	kind   string
	number int64
}

// state is a lock with the register that it protects, or a counter.
type state struct {
	holder    int64 // the fencing token of the lock's holder, or 0
	lastToken int64
	value     int64
	unknown   int64 // additions with an unknown outcome that the value does not include yet
}

var model = porcupine.Model{
	Init:              func() any { return state{} },
	Step:              func(before, input, _ any) (bool, any) { return before.(state).apply(input.(step)) },
	DescribeOperation: func(input, _ any) string { return fmt.Sprint(input) },
}

// apply returns whether the step is allowed in this state, and the state after the step.
func (s state) apply(next step) (bool, state) {
	allowed, n := true, next.number
	switch next.kind {
	case "acquire":
		allowed = s.holder == 0 && n > s.lastToken
		s.holder, s.lastToken = n, n
	case "release":
		allowed = s.holder == n
		s.holder = 0
	case "write":
		allowed = s.holder == n
		s.value = n
	case "maybe-write":
		if s.holder == n {
			s.value = n
		}
	case "read":
		allowed = s.value == n
	case "maybe-add":
		s.unknown++
	case "add":
		allowed, s = s.advanceTo(n - 1)
		s.value = n
	case "count":
		allowed, s = s.advanceTo(n)
	default:
		panic("unknown kind of operation: " + next.kind)
	}
	return allowed, s
}

// advanceTo explains a counter's value with additions whose outcome was unknown.
func (s state) advanceTo(value int64) (bool, state) {
	gap := value - s.value
	s.value, s.unknown = value, s.unknown-gap
	return gap >= 0 && s.unknown >= 0, s
}

// judgeRecipes checks that the history of each lock and counter is linearizable.
func judgeRecipes(reportDir string, files []string) error {
	histories := map[string][]porcupine.Operation{}
	for client, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if err := parse(string(content), client, histories); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
	}
	if len(histories) == 0 {
		return errors.New("the histories are empty")
	}
	kinds := map[string]int{}
	for _, object := range slices.Sorted(maps.Keys(histories)) {
		result, details := porcupine.CheckOperationsVerbose(model, histories[object], 2*time.Minute)
		if result != porcupine.Ok {
			page := filepath.Join(reportDir, "history.html")
			return errors.Join(fmt.Errorf("the history of %s is %s; see %s", object, result, page),
				porcupine.VisualizePath(model, details, page))
		}
		for _, operation := range histories[object] {
			kinds[operation.Input.(step).kind]++
		}
	}
	fmt.Printf("linearizable: %d locks and counters, operations %v\n", len(histories), kinds)
	return nil
}

func parse(content string, client int, histories map[string][]porcupine.Operation) error {
	for line := range strings.Lines(content) {
		var object string
		var next step
		var call, response int64
		if _, err := fmt.Sscan(line, &object, &next.kind, &next.number, &call, &response); err != nil {
			return fmt.Errorf("invalid line %q: %w", line, err)
		}
		if response < 0 {
			response = math.MaxInt64
		}
		histories[object] = append(histories[object],
			porcupine.Operation{ClientId: client, Input: next, Call: call, Return: response})
	}
	return nil
}
