"""Runs one set-up and three applications on MinIO and on CyxCloud, and tries every mc command."""
