"""A seeded model test of features in combination, on a real server and a real MinIO.

reference.py says what the documentation promises, and uses no I/O. plan.py derives the operations from a seed and
the reference alone. objects.py, buckets.py and jobs.py define them. suite.py sends them through cluster.py, kills
the server, and lets audit.py compare the result.
"""
