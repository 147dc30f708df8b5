"""Resolves *.localhost to the loopback address (RFC 6761), which not every resolver does."""

import socket

_resolve = socket.getaddrinfo


def _getaddrinfo(host, *arguments, **more):
    name = host.decode() if isinstance(host, bytes) else host
    is_local = name is not None and name.endswith(".localhost")
    return _resolve("127.0.0.1" if is_local else host, *arguments, **more)


socket.getaddrinfo = _getaddrinfo
