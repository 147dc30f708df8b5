package io.cyxcloud.tools.transfer;

import io.cyxcloud.jobs.copy.ContentMatch;
import io.cyxcloud.jobs.copy.FileStamp;
import io.cyxcloud.runtime.scratch.ScratchCodec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The match of an item with its copy. */
record NamedMatch(String name, ContentMatch match) {
    static final ScratchCodec<NamedMatch> CODEC =
            new ScratchCodec<>(NamedMatch::write, NamedMatch::read);

    private static void write(DataOutput out, NamedMatch one) throws IOException {
        out.writeUTF(one.name);
        out.writeByte(one.match.etags().size());
        for (String etag : one.match.etags()) {
            out.writeUTF(etag);
        }
        FileStamp file = one.match.file();
        out.writeBoolean(file != null);
        if (file != null) {
            out.writeUTF(file.inode());
            out.writeLong(file.sizeBytes());
            for (FileTime time : List.of(file.modified(), file.changed())) {
                Instant at = time.toInstant();
                out.writeLong(at.getEpochSecond());
                out.writeInt(at.getNano());
            }
        }
    }

    private static NamedMatch read(DataInput in) throws IOException {
        String name = in.readUTF();
        List<String> etags = new ArrayList<>();
        for (int count = in.readByte(); count > 0; count--) {
            etags.add(in.readUTF());
        }
        FileStamp file =
                in.readBoolean()
                        ? new FileStamp(in.readUTF(), in.readLong(), time(in), time(in))
                        : null;
        return new NamedMatch(name, new ContentMatch(etags, file));
    }

    private static FileTime time(DataInput in) throws IOException {
        return FileTime.from(Instant.ofEpochSecond(in.readLong(), in.readInt()));
    }
}
