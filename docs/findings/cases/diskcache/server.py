"""Registers in an Index of DiskCache. Odd values are padded, so that they get files of their own."""

from diskcache import Index
from registers import serve

index = Index("data")


def put(key, value):
    index[key] = value.ljust(40_000 * (int(value) % 2))


serve(lambda key: index.get(key, "").strip(), put)
