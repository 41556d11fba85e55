"""Uses python-etcd3 with mutual TLS and a password. Arguments: port, CA, certificate, key."""
import sys

import etcd3
import grpc

port, ca, cert, key = sys.argv[1:]


def connect(password):
    return etcd3.client("localhost", int(port), ca_cert=ca, cert_cert=cert, cert_key=key,
                        user="app", password=password, timeout=60)


def refusal(call):
    try:
        call()
    except grpc.RpcError as error:
        return error.code()
    return None


client = connect("secret-of-app")
events, cancel = client.watch_prefix("app/")
lease = client.lease(600)
client.put("app/k", "v", lease=lease)
assert client.get("app/k")[0] == b"v"
assert next(events).value == b"v"
cancel()
assert lease.refresh()[0].TTL == 600
assert client.replace("app/k", "v", "w")
assert refusal(lambda: client.put("other", "v")) == grpc.StatusCode.PERMISSION_DENIED
assert refusal(lambda: connect("wrong")) == grpc.StatusCode.INVALID_ARGUMENT
