package dev.pharos.etcdctl.output;

/** The response of one endpoint. */
public record EndpointResponse<A>(String endpoint, A response) {}
