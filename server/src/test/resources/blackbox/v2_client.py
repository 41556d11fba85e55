"""Uses a server through python-etcd, the client of the v2 API. The argument is the port."""
import sys
import threading

import etcd

PORT = int(sys.argv[1])
client = etcd.Client(port=PORT, allow_reconnect=True)


def fails(error, call, *arguments, **options):
    try:
        call(*arguments, **options)
    except error:
        return True
    return False


assert [member["name"] for member in client.members.values()] == [client.leader["name"]]
assert client.machines == [client.base_uri]
assert client.stats["state"] == "StateLeader"

first = client.write("/nodes/n1", "ü & ö", ttl=600)
assert first.newKey and first.ttl == 600
assert client.read("/nodes/n1", quorum=True).value == "ü & ö"
assert fails(etcd.EtcdAlreadyExist, client.write, "/nodes/n1", "x", prevExist=False)
assert fails(etcd.EtcdCompareFailed, client.test_and_set, "/nodes/n1", "x", "other")
assert fails(etcd.EtcdKeyNotFound, client.read, "/nodes/n2")
assert fails(etcd.EtcdDirNotEmpty, client.delete, "/nodes", dir=True)
assert fails(etcd.EtcdNotFile, client.write, "/nodes", "x")
first.value = "updated"
assert client.update(first).modifiedIndex == first.modifiedIndex + 1
assert client.refresh("/nodes/n1", 900).value == "updated"

for job in "abc":
    client.write("/queue", job, append=True)
assert [job.value for job in client.read("/queue", sorted=True).children] == list("abc")
assert client.watch("/queue", index=first.modifiedIndex, recursive=True, timeout=60).value == "a"

short = client.write("/short", "lived", ttl=0)
assert client.watch("/short", index=short.modifiedIndex + 1, timeout=60).action == "expire"

holders = []


def hold():
    with etcd.Lock(etcd.Client(port=PORT), "report"):
        holders.append("in")
        client.read("/queue")
        holders.append("out")


threads = [threading.Thread(target=hold) for _ in range(4)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
assert holders == ["in", "out"] * 4, holders
assert client.store_stats["expireCount"] == 1
