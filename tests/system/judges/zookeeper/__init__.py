"""The judge of ZooKeeper's client protocol."""
