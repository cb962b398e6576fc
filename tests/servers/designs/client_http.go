// SPDX-License-Identifier: Apache-2.0

package main

// Clients that speak HTTP: GET, PUT and DELETE of /kv/KEY, a POST there for a cas, and GET /status.
// No reply lies, but some take care to read: a 2xx need not mean written, nor a 404 missing.

import (
	"encoding/json"
	"io"
	"net"
	"net/http"
	"strings"
)

type object map[string]any

func sendJSON(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(body)
}

func sendText(w http.ResponseWriter, text string) {
	w.Header().Set("Content-Type", "text/plain")
	io.WriteString(w, text)
}

func sendXML(w http.ResponseWriter, outcome string) {
	io.WriteString(w, "<?xml version='1.0'?><outcome>"+outcome+"</outcome>")
}

func commandOf(r *http.Request) (c Command, err error) {
	body, err := io.ReadAll(r.Body)
	switch {
	case r.URL.Path == "/status":
		c.Op = "status"
	case r.Method == http.MethodPut:
		c.Op, c.Value = "put", string(body)
	case r.Method == http.MethodPost:
		err = json.Unmarshal(body, &c)
		c.Op = "cas"
	case r.Method == http.MethodDelete:
		c.Op = "delete"
	default:
		c.Op = "get"
	}
	c.Key, c.ID = strings.TrimPrefix(r.URL.Path, "/kv/"), r.Header.Get("Request-Id")
	return c, err
}

func (n *Node) serveHTTPClients(l net.Listener) {
	http.Serve(l, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c, err := commandOf(r)
		if err != nil {
			sendJSON(w, http.StatusBadRequest, object{"error": err.Error()})
			return
		}
		switch result := n.onClient(Request{Command: c}, 2*electionMin); {
		case c.Op == "status":
			sendJSON(w, http.StatusOK, object{"leader": result.Leader})
		case c.Op == "get" && noLeaderStyle == "one_error" && result.Status != "ok":
			sendJSON(w, http.StatusInternalServerError, object{"error": "failed"})
		case c.Op == "get" && valueStyle == "counted" && result.Status != refused.Status && result.Status != "moved":
			n.sendCounted(w, result)
		case result.Status == "ok" && c.Op == "get":
			sendValue(w, c.Key, result.Value)
		case result.Status == "ok" && lateStyle == "text":
			sendText(w, "stored")
		case result.Status == "ok" && lateStyle == "copies":
			sendJSON(w, http.StatusOK, object{"copies": n.quorum()})
		case result.Status == "ok" && lateStyle == "xml":
			sendXML(w, "OK")
		case result.Status == "ok":
			sendJSON(w, http.StatusOK, object{"committed": true})
		case result.Status == "missing":
			sendJSON(w, http.StatusNotFound, object{"error": "no such key"})
		case result.Status == "mismatch":
			sendJSON(w, http.StatusConflict, object{"error": "mismatch"})
		case result.Status == "moved":
			http.Redirect(w, r, "http://"+forHTTP.of(result.Leader)+r.URL.RequestURI(),
				http.StatusTemporaryRedirect)
		case result.Status == refused.Status && noLeaderStyle == "404":
			sendJSON(w, http.StatusNotFound, object{"error": "no leader"})
		case result.Status == refused.Status:
			sendJSON(w, http.StatusServiceUnavailable, object{"error": "no leader"})
		default:
			sendUnknown(w, c)
		}
	}))
}

func sendValue(w http.ResponseWriter, key, value string) {
	switch valueStyle {
	case "keyed":
		sendJSON(w, http.StatusOK, object{key: value})
	case "string":
		sendJSON(w, http.StatusOK, value)
	case "text":
		sendText(w, value)
	default:
		sendJSON(w, http.StatusOK, object{"value": value})
	}
}

// sendCounted says how many nodes stand behind a read. Without a quorum it has no value.
func (n *Node) sendCounted(w http.ResponseWriter, result Result) {
	body := object{"value": nil, "witnesses": n.quorum()}
	if result.Status == "ok" {
		body["value"] = result.Value
	} else if result.Status != "missing" {
		body["witnesses"] = 1
	}
	sendJSON(w, http.StatusOK, body)
}

// sendUnknown answers a request that has not committed in time, and still may.
func sendUnknown(w http.ResponseWriter, c Command) {
	switch {
	case c.Op == "get" || lateStyle == "504":
		sendJSON(w, http.StatusGatewayTimeout, object{"error": "no quorum yet"})
	case lateStyle == "202":
		w.WriteHeader(http.StatusAccepted)
	case lateStyle == "copies":
		sendJSON(w, http.StatusOK, object{"copies": 1})
	case lateStyle == "xml":
		sendXML(w, "UNKNOWN")
	case lateStyle == "uncommitted":
		sendJSON(w, http.StatusOK, object{"committed": false})
	default:
		sendText(w, "failed to reach a majority")
	}
}
