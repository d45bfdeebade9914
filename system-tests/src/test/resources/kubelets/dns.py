"""Stands in for CoreDNS with `cache 30`: dns.py ADDRESS API CA_FILE TOKEN_FILE."""

import json
import socket
import ssl
import struct
import sys
import time
import urllib.request
from pathlib import Path

CACHE_SECONDS = 30
DOMAIN = ".svc.cluster.local"
TYPE_A = 1
FOUND, NO_SUCH_NAME = 0x8580, 0x8583
HEADER_BYTES = 12
POINTER_TO_QUESTION = 0xC00C

address, api, ca_file, token_file = sys.argv[1:]
context = ssl.create_default_context(cafile=ca_file)
token = Path(token_file).read_text().split(",")[0]


def items(path):
    request = urllib.request.Request(api + path, headers={"Authorization": "Bearer " + token})
    with urllib.request.urlopen(request, context=context, timeout=4) as response:
        return json.load(response)["items"]


def look_up(name):
    """Returns the addresses of SERVICE.NAMESPACE or of POD.SERVICE.NAMESPACE."""
    labels = name.removesuffix(DOMAIN).split(".")
    if not name.endswith(DOMAIN) or len(labels) not in (2, 3):
        return []
    *pod, service, namespace = labels
    scope = f"namespaces/{namespace}"
    for each in items(f"/api/v1/{scope}/services?fieldSelector=metadata.name={service}"):
        if each["spec"]["clusterIP"] != "None":
            return [] if pod else each["spec"]["clusterIPs"]
    selector = f"labelSelector=kubernetes.io/service-name={service}"
    return [
        ip
        for each in items(f"/apis/discovery.k8s.io/v1/{scope}/endpointslices?{selector}")
        for endpoint in each["endpoints"] or []
        if endpoint["conditions"]["ready"] and pod in ([], [endpoint.get("hostname")])
        for ip in endpoint["addresses"]
    ]


def answer(query, cache):
    labels, at = [], HEADER_BYTES
    while query[at]:
        labels.append(query[at + 1 : at + 1 + query[at]].decode().lower())
        at += query[at] + 1
    name, kind = ".".join(labels), int.from_bytes(query[at + 1 : at + 3], "big")
    if name not in cache or cache[name][0] < time.monotonic():
        cache[name] = time.monotonic() + CACHE_SECONDS, look_up(name)
    end, found = cache[name]
    ttl = max(0, int(end - time.monotonic()))
    record = struct.pack(">HHHIH", POINTER_TO_QUESTION, TYPE_A, 1, ttl, 4)
    records = [record + socket.inet_aton(ip) for ip in found if kind == TYPE_A]
    header = struct.pack(">5H", FOUND if found else NO_SUCH_NAME, 1, len(records), 0, 0)
    return query[:2] + header + query[HEADER_BYTES : at + 5] + b"".join(records)


def serve():
    cache = {}
    server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    server.bind((address, 53))
    while True:
        query, client = server.recvfrom(512)
        try:
            server.sendto(answer(query, cache), client)
        except OSError as error:  # The client asks again.
            print(error, flush=True)


serve()
