// The ways of Go to read a file, for wait_errors.py.
package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
)

func try(way, source, target string) error {
	if way == "os.ReadFile" {
		_, err := os.ReadFile(source)
		return err
	}
	in, err := os.Open(source)
	if err != nil {
		return err
	}
	defer in.Close()
	if way == "bufio.Scanner" {
		lines := bufio.NewScanner(in)
		for lines.Scan() {
		}
		return lines.Err()
	}
	out, err := os.Create(target)
	if err != nil {
		return err
	}
	defer out.Close()
	_, err = io.Copy(out, in)
	return err
}

func main() {
	fmt.Println("os.ReadFile bufio.Scanner io.Copy")
	var way, source, target string
	for {
		if _, err := fmt.Scanln(&way, &source, &target); err != nil {
			return
		}
		if try(way, source, target) == nil {
			fmt.Println("done")
		} else {
			fmt.Println("failed")
		}
	}
}
