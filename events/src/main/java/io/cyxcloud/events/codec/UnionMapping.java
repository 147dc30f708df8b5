package io.cyxcloud.events.codec;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.avro.generic.IndexedRecord;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.Encoder;
import org.jspecify.annotations.Nullable;

/** Maps an Avro union: a choice of records, optionally with null, or a single nullable type. */
final class UnionMapping implements Mapping {
    /** The mapping of the null branch. */
    static final Mapping NULL_BRANCH =
            new Mapping() {
                @Override
                public Object toAvro(Object value) {
                    throw new IllegalStateException(value + " is not null");
                }

                @Override
                public Object fromAvro(Object value) {
                    throw new IllegalStateException(value + " is not null");
                }

                @Override
                public void write(@Nullable Object value, Encoder out) throws IOException {
                    out.writeNull();
                }

                @Override
                public @Nullable Object read(Decoder in) throws IOException {
                    in.readNull();
                    return null;
                }
            };

    private final Mapping[] options;
    private final int nullIndex;
    private final int onlyBranchIndex;
    private final Map<Class<?>, Integer> byClass;
    private final Map<String, Integer> byName;

    /**
     * Creates a union mapping.
     *
     * @param options the branches, in schema order
     * @param byClass branch index by Java class; empty if there is only one non-null branch
     * @param byName branch index by Avro record name
     */
    UnionMapping(
            List<Mapping> options, Map<Class<?>, Integer> byClass, Map<String, Integer> byName) {
        this.options = options.toArray(Mapping[]::new);
        this.nullIndex = options.indexOf(NULL_BRANCH);
        this.onlyBranchIndex = byClass.isEmpty() ? (nullIndex == 0 ? 1 : 0) : -1;
        this.byClass = Map.copyOf(byClass);
        this.byName = Map.copyOf(byName);
    }

    @Override
    public Object toAvro(Object value) {
        return options[index(value)].toAvro(value);
    }

    @Override
    public Object fromAvro(Object value) {
        int index =
                onlyBranchIndex >= 0
                        ? onlyBranchIndex
                        : requireBranch(
                                byName.get(((IndexedRecord) value).getSchema().getName()), value);
        return options[index].fromAvro(value);
    }

    @Override
    public void write(@Nullable Object value, Encoder out) throws IOException {
        int index = value == null ? nullIndex : index(value);
        if (index < 0) {
            throw new IllegalStateException("the union has no null branch");
        }
        out.writeIndex(index);
        options[index].write(value, out);
    }

    @Override
    public @Nullable Object read(Decoder in) throws IOException {
        int index = in.readIndex();
        if (index < 0 || index >= options.length) {
            throw new UnreadableRecordException("the union has no branch " + index);
        }
        return options[index].read(in);
    }

    private int index(Object value) {
        return onlyBranchIndex >= 0
                ? onlyBranchIndex
                : requireBranch(byClass.get(value.getClass()), value);
    }

    private static int requireBranch(@Nullable Integer index, Object value) {
        if (index == null) {
            throw new UnreadableRecordException(value.getClass() + " is not a branch of the union");
        }
        return index;
    }
}
