package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.BackupStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

final class MemoryFiles implements BackupStore {
    final Map<String, byte[]> contents = new ConcurrentSkipListMap<>();
    final LongAdder written = new LongAdder();
    final LongAdder read = new LongAdder();

    /** The files that were read. */
    final Set<String> names = ConcurrentHashMap.newKeySet();

    @Override
    public Optional<byte[]> find(String name) {
        Optional<byte[]> found = Optional.ofNullable(contents.get(name));
        found.ifPresent(content -> read.add(content.length));
        names.add(name);
        return found;
    }

    @Override
    public boolean create(String name, byte[] content) {
        written.add(content.length);
        return contents.putIfAbsent(name, content) == null;
    }

    @Override
    public List<String> list(String prefix) {
        return contents.keySet().stream().filter(name -> name.startsWith(prefix)).toList();
    }

    @Override
    public void delete(String name) {
        contents.remove(name);
    }
}
