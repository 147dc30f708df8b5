package io.cyxcloud.runtime.scratch;

import io.cyxcloud.placement.store.KeyBuilder;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.AbstractCollection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;

/**
 * Values in {@link Scratch} space, sorted by a key of strings, integers, longs and UUIDs. All keys
 * of a table have fields of the same types. Strings sort as UTF-8. Iterators read a page at a time
 * and need no closing. Thread-safe; every method can throw {@link ScratchException}.
 */
public final class ScratchTable<V> extends AbstractCollection<V> {
    private static final int FIELD = 1;

    private final Scratch scratch;
    private final ScratchCodec<V> codec;
    private final List<Object> prefix;
    private final Bytes first;

    /** Sorts after all keys of the table, and is no key of any table. */
    private final Bytes end;

    ScratchTable(Scratch scratch, ScratchCodec<V> codec, List<Object> prefix) {
        this.scratch = scratch;
        this.codec = codec;
        this.prefix = prefix;
        this.first = encode().key();
        this.end = encode().number(FIELD + 1, 1).key();
    }

    /** Adds or replaces the value of a key. */
    public void put(V value, Object... key) {
        scratch.put(encode(key).key(), codec.encode(value));
    }

    public Optional<V> find(Object... key) {
        return scratch.find(encode(key).key()).map(codec::decode);
    }

    public boolean hasKey(Object... key) {
        return scratch.find(encode(key).key()).isPresent();
    }

    /** Returns a view of the rows whose keys start with these fields. */
    public ScratchTable<V> under(Object... fields) {
        return new ScratchTable<>(
                scratch, codec, Stream.concat(prefix.stream(), Stream.of(fields)).toList());
    }

    /**
     * Returns a view for each distinct first field of the keys, at the cost of one seek each.
     *
     * @param firstField computes that field from a value
     */
    public Iterable<ScratchTable<V>> groups(Function<V, Object> firstField) {
        Function<Bytes, Optional<ScratchTable<V>>> next =
                from ->
                        scratch.page(from, end, 1).stream()
                                .findFirst()
                                .map(row -> under(firstField.apply(codec.decode(row.value))));
        return () ->
                Stream.iterate(
                                next.apply(first),
                                Optional::isPresent,
                                group -> next.apply(group.orElseThrow().end))
                        .map(Optional::orElseThrow)
                        .iterator();
    }

    @Override
    public Iterator<V> iterator() {
        return pages().flatMap(List::stream).map(row -> codec.decode(row.value)).iterator();
    }

    @Override
    public Spliterator<V> spliterator() {
        return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED);
    }

    /** Scans the table. */
    @Override
    public int size() {
        return Math.toIntExact(pages().mapToLong(List::size).sum());
    }

    @Override
    public boolean isEmpty() {
        return scratch.page(first, end, 1).isEmpty();
    }

    private Stream<List<KeyValue<Bytes, byte[]>>> pages() {
        return Stream.iterate(
                scratch.page(first, end, Integer.MAX_VALUE),
                page -> !page.isEmpty(),
                page -> scratch.page(StoreKeys.next(page.getLast().key), end, Integer.MAX_VALUE));
    }

    private KeyBuilder encode(Object... fields) {
        KeyBuilder key = new KeyBuilder('t');
        for (int i = 0; i < prefix.size() + fields.length; i++) {
            key.number(FIELD, 1);
            switch (i < prefix.size() ? prefix.get(i) : fields[i - prefix.size()]) {
                case String text -> key.escaped(text);
                case Integer number -> key.number(number ^ Integer.MIN_VALUE, Integer.BYTES);
                case Long number -> key.number(number ^ Long.MIN_VALUE);
                case UUID id -> key.uuid(id);
                case Object other -> throw new IllegalArgumentException("not a key: " + other);
            }
        }
        return key;
    }
}
