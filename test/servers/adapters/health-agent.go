// A health server on grpc-go, the library that ovnkube-node answers probes with.
// Its arguments are the address to listen on and the status to answer.
package main

import (
	"log"
	"net"
	"os"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	api "google.golang.org/grpc/health/grpc_health_v1"
)

func main() {
	listener, err := net.Listen("tcp", os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	service := health.NewServer()
	if status, known := api.HealthCheckResponse_ServingStatus_value[os.Args[2]]; known {
		service.SetServingStatus("Service_Egress_IP", api.HealthCheckResponse_ServingStatus(status))
	}
	server := grpc.NewServer()
	api.RegisterHealthServer(server, service)
	log.Print("listening")
	log.Fatal(server.Serve(listener))
}
