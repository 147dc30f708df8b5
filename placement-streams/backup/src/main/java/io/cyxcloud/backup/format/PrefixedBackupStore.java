package io.cyxcloud.backup.format;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The files of another store whose names start with a prefix, named without it. */
record PrefixedBackupStore(BackupStore parent, String prefix) implements BackupStore {
    @Override
    public Optional<byte[]> find(String name) throws IOException {
        return parent.find(prefix + name);
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        return parent.create(prefix + name, content);
    }

    @Override
    public List<String> list(String start) throws IOException {
        return parent.list(prefix + start).stream()
                .map(name -> name.substring(prefix.length()))
                .toList();
    }

    @Override
    public void delete(String name) throws IOException {
        parent.delete(prefix + name);
    }

    @Override
    public String toString() {
        return parent + "/" + prefix.substring(0, prefix.length() - 1);
    }
}
