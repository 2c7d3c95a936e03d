// The programs that use franz-go. The first argument selects one: member, transactor or share.
package main

import (
	"log"
	"os"
)

func main() {
	roles := map[string]func(arguments []string){
		"member": member, "transactor": transactor, "share": share}
	roles[os.Args[1]](os.Args[2:])
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
