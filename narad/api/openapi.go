package api

import (
	_ "embed"
	"net/http"
)

// description is the API in OpenAPI. A test in package node holds running nodes against it.
//
//go:embed openapi.yaml
var description []byte

func openAPI(c *call) (answer, error) {
	c.Header().Set("Content-Type", "application/yaml")
	return answer{status: http.StatusOK, raw: description}, nil
}
