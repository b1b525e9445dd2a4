// A node for the broadcast and unique-ids workloads, which sends all its values to its peers every
// 700 ms. The first argument selects a bug: "deaf", "panics" or "spins".
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"sync"
	"time"
)

type request struct {
	Src  string
	Body struct {
		Type    string
		MsgID   int      `json:"msg_id"`
		NodeID  string   `json:"node_id"`
		NodeIDs []string `json:"node_ids"`
		Message int
		Values  map[int]bool
	}
}

var (
	bug    = append(os.Args, "")[1]
	lock   sync.Mutex
	name   string
	peers  []string
	values = map[int]bool{}
)

func send(dest string, body map[string]any) {
	json.NewEncoder(os.Stdout).Encode(map[string]any{"src": name, "dest": dest, "body": body})
}

func handle(m request) {
	response := map[string]any{"type": m.Body.Type + "_ok", "in_reply_to": m.Body.MsgID}
	if m.Body.Type == "echo" {
		start := time.Now()
		time.Sleep(3 * time.Second)
		response["echo"] = time.Since(start).Round(10 * time.Millisecond).String()
	}
	lock.Lock()
	defer lock.Unlock()
	switch m.Body.Type {
	case "init":
		name, peers = m.Body.NodeID, m.Body.NodeIDs
	case "generate":
		response["id"] = fmt.Sprint(name, time.Now().UnixMicro())
	case "broadcast":
		log.Println("storing a value")
		for bug == "spins" {
		}
		if bug == "panics" {
			values = nil
		}
		values[m.Body.Message] = true
	case "read":
		var list []int
		for value := range values {
			list = append(list, value)
		}
		response["messages"] = list
	case "gossip":
		for value := range m.Body.Values {
			if bug != "deaf" {
				values[value] = true
			}
		}
		return
	}
	send(m.Src, response)
}

func main() {
	go func() {
		for range time.Tick(700 * time.Millisecond) {
			lock.Lock()
			for _, peer := range peers {
				send(peer, map[string]any{"type": "gossip", "values": values})
			}
			lock.Unlock()
		}
	}()
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var m request
		json.Unmarshal(lines.Bytes(), &m)
		go handle(m)
	}
}
