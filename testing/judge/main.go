// Command pharos-judge checks Pharos with checkers that other people wrote: etcd's robustness validation and Porcupine.
// The system tests start it; see README.md.
package main

import (
	"fmt"
	"os"
)

const usage = `Usage:
  pharos-judge etcd TRAFFIC REPORT_DIR ENDPOINT=DATA_DIR...
  pharos-judge recipes REPORT_DIR HISTORY_FILE...`

func main() {
	var err error
	switch args := os.Args[1:]; {
	case len(args) > 3 && args[0] == "etcd":
		err = judgeStore(args[1], args[2], args[3:])
	case len(args) > 2 && args[0] == "recipes":
		err = judgeRecipes(args[1], args[2:])
	default:
		fmt.Fprintln(os.Stderr, usage)
		os.Exit(2)
	}
	if err != nil {
		fmt.Println("FAILED:", err)
		os.Exit(1)
	}
}
