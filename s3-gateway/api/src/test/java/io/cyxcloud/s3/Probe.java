package io.cyxcloud.s3;

import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.protocol.core.XmlElement;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * An unsigned request whose members can be changed one at a time. Immutable.
 *
 * @param fields headers, and query parameters with a leading question mark
 */
record Probe(String method, String path, Map<String, String> fields, String body) {
    /** Sets a member, named as in the gateway's table. Missing XML ancestors are added. */
    Probe with(String member, String value) {
        if (member.startsWith("/")) {
            return edit(member, old -> new XmlElement(old.name(), value, old.children()));
        }
        Map<String, String> more = new TreeMap<>(fields);
        more.put(member.endsWith("-") ? member + "a" : member, value);
        return new Probe(method, path, more, body);
    }

    /** Appends a child to the XML element with this path. */
    Probe withChild(String parent, String name) {
        return edit(parent, old -> replace(old, -1, new XmlElement(name, "", List.of())));
    }

    /** Repeats the XML element with this path. */
    Probe withTwice(String member) {
        int slash = member.lastIndexOf('/');
        String name = member.substring(slash + 1);
        return edit(member, same -> same)
                .edit(
                        member.substring(0, slash),
                        old -> replace(old, -1, old.all(name).getFirst()));
    }

    String target() {
        return fields.entrySet().stream()
                .filter(field -> field.getKey().startsWith("?"))
                .map(field -> field.getKey().substring(1) + "=" + UriCodec.encode(field.getValue()))
                .collect(Collectors.joining("&", path + "?", ""));
    }

    private Probe edit(String member, UnaryOperator<XmlElement> change) {
        List<String> names = List.of(member.substring(1).split("/", -1));
        XmlElement root = XmlElement.parse(body.getBytes(StandardCharsets.UTF_8), names.getFirst());
        return new Probe(method, path, fields, text(edit(root, names, 1, change)));
    }

    private static XmlElement edit(
            XmlElement element, List<String> names, int depth, UnaryOperator<XmlElement> change) {
        if (depth == names.size()) {
            return change.apply(element);
        }
        int index =
                element.children().stream()
                        .map(XmlElement::name)
                        .toList()
                        .indexOf(names.get(depth));
        XmlElement child =
                index < 0
                        ? new XmlElement(names.get(depth), "", List.of())
                        : element.children().get(index);
        return replace(element, index, edit(child, names, depth + 1, change));
    }

    /** Appends if the index is negative. */
    private static XmlElement replace(XmlElement parent, int index, XmlElement child) {
        List<XmlElement> children = new ArrayList<>(parent.children());
        if (index < 0) {
            children.add(child);
        } else {
            children.set(index, child);
        }
        return new XmlElement(parent.name(), parent.text(), children);
    }

    private static String text(XmlElement element) {
        String children =
                element.children().stream().map(Probe::text).collect(Collectors.joining());
        return "<" + element.name() + ">" + element.text() + children + "</" + element.name() + ">";
    }
}
