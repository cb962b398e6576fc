// SPDX-License-Identifier: Apache-2.0

package main

// JSON over net/http. The path names the call. With http_query, a request for a vote has its
// fields in the URL, and no body.

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
)

var inHTTP = dialect{spell: snakeCase}

func pathOf(call string) string { return "/raft/" + snakeCase(call) }

func usesQuery(call string) bool {
	return transport == "http_query" && (call == "RequestVote" || call == "PreVote")
}

func asQuery(body []byte) string {
	var fields map[string]any
	in := json.NewDecoder(bytes.NewReader(body))
	in.UseNumber()
	in.Decode(&fields)
	query := url.Values{}
	for name, value := range fields {
		query.Set(name, fmt.Sprint(value))
	}
	return query.Encode()
}

func asBody(query url.Values) []byte {
	fields := map[string]any{}
	for name := range query {
		fields[name] = query.Get(name)
		if number, err := strconv.Atoi(query.Get(name)); err == nil && name != "from" {
			fields[name] = number
		} else if query.Get(name) == "true" {
			fields[name] = true
		}
	}
	body, _ := json.Marshal(fields)
	return body
}

func httpClient(address string) *http.Client {
	return &http.Client{Timeout: callTimeout, Transport: &http.Transport{
		MaxIdleConnsPerHost: 8,
		DisableCompression:  true,
		DialContext: func(context.Context, string, string) (net.Conn, error) {
			return dial(address, callTimeout)
		},
	}}
}

func httpCaller(address string) caller {
	client := httpClient(address)
	return func(m Message) (Message, error) {
		target, body := "http://"+address+pathOf(m.Type), inHTTP.marshal(m)
		if usesQuery(m.Type) {
			target, body = target+"?"+asQuery(body), nil
		}
		if checksHealth && m.Type == "RequestVote" {
			client.Head("http://" + address + "/health")
		}
		request, _ := http.NewRequest(http.MethodPost, target, bytes.NewReader(body))
		request.Header.Set("Content-Type", "application/json")
		if offersUpgrade {
			request.Header.Set("Connection", "Upgrade")
			request.Header.Set("Upgrade", "h2c")
		}
		response, err := client.Do(request)
		if err != nil {
			client.CloseIdleConnections() // each of them might cost another timeout
			return Message{}, err
		}
		defer response.Body.Close()
		if body, err = io.ReadAll(response.Body); err != nil {
			return Message{}, err
		}
		if response.StatusCode != http.StatusOK {
			return Message{Error: response.Status}, nil
		}
		return inHTTP.unmarshal(body)
	}
}

func (n *Node) serveHTTPPeers(l net.Listener) {
	routes := http.NewServeMux()
	for call := range shapes {
		call := call
		routes.HandleFunc(pathOf(call), func(w http.ResponseWriter, r *http.Request) {
			n.onHTTPCall(call, w, r)
		})
	}
	http.Serve(l, routes)
}

func (n *Node) onHTTPCall(call string, w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if usesQuery(call) {
		body = asBody(r.URL.Query())
	}
	var request Message
	if err == nil {
		request, err = inHTTP.unmarshal(body)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	request.Type = call
	switch reply := n.onRequest(request); {
	case reply.Error == "":
		sendJSON(w, http.StatusOK, inHTTP.value(reply))
	case jsonErrors:
		sendJSON(w, http.StatusServiceUnavailable, inHTTP.value(reply))
	default:
		http.Error(w, reply.Error, http.StatusServiceUnavailable)
	}
}
