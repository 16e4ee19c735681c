// Runs members of hashicorp/memberlist, driven over HTTP. interop/go-peers/hashicorp/host-program.ts does the same with ours.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"strings"
)

func main() {
	control := flag.String("control", "127.0.0.1", "IP of the control server")
	flag.Parse()
	listener, err := net.Listen("tcp", net.JoinHostPort(*control, "0"))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("{\"controlUrl\":\"http://%s\"}\n", listener.Addr())
	log.Fatal(http.Serve(listener, &host{members: map[string]*member{}, events: []event{}}))
}

// ServeHTTP runs the command that the path names, with the JSON body as its arguments.
func (h *host) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var args arguments
	if err := json.NewDecoder(r.Body).Decode(&args); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	result, err := h.run(strings.TrimPrefix(r.URL.Path, "/"), args)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	if err := json.NewEncoder(w).Encode(result); err != nil {
		log.Print(err)
	}
}
