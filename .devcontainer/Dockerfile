# What `make demo` and `make test` need: Linux, Node, Go, git and make.
FROM golang:1.27-bookworm AS go

FROM node:26-bookworm
COPY --from=go /usr/local/go /usr/local/go
RUN ln -s /usr/local/go/bin/go /usr/local/bin/go
