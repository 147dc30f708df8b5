package io.cyxcloud.s3.protocol.core;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParser;
import javax.xml.parsers.SAXParserFactory;
import org.jspecify.annotations.Nullable;
import org.xml.sax.Attributes;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * An element of a small XML document. Namespaces and attributes are dropped.
 *
 * @param text the element's direct text content, concatenated
 */
public record XmlElement(String name, String text, List<XmlElement> children) {
    static final int DEPTH_MAX = 8;
    static final int ELEMENTS_MAX = 100_000;

    private static final Pattern REFERENCE = Pattern.compile("&#x(\\p{XDigit}{1,4});");

    public XmlElement {
        children = List.copyOf(children);
    }

    /**
     * Parses an untrusted document. DTDs and entities are rejected.
     *
     * @param root the required name of the root element; null for any
     * @throws S3Exception MalformedXML
     */
    public static XmlElement parse(byte[] document, @Nullable String root) {
        return parse(document, root, new TreeBuilder(false));
    }

    /**
     * Like {@link #parse}, but accepts references to characters that XML 1.0 forbids. S3 writes
     * them where a response repeats a key.
     */
    public static XmlElement parseResponse(byte[] document, @Nullable String root) {
        try {
            return parse(document, root);
        } catch (S3Exception _) {
            String text = new String(document, ISO_8859_1);
            // The parser passes processing instructions on, in the order of the text.
            byte[] replaced =
                    REFERENCE.matcher(text).replaceAll("<?char $1?>").getBytes(ISO_8859_1);
            return parse(replaced, root, new TreeBuilder(true));
        }
    }

    private static XmlElement parse(byte[] document, @Nullable String root, TreeBuilder tree) {
        try {
            parser().parse(new ByteArrayInputStream(document), tree);
        } catch (SAXException | IOException | RuntimeException e) {
            throw S3Error.MALFORMED_XML.failure();
        }
        XmlElement parsed = tree.open.getFirst().children.getFirst();
        if (root != null && !parsed.name.equals(root)) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return parsed;
    }

    /** Returns the first child with this name, or null. */
    public @Nullable XmlElement child(String name) {
        for (XmlElement child : children) {
            if (child.name.equals(name)) {
                return child;
            }
        }
        return null;
    }

    public List<XmlElement> all(String name) {
        return children.stream().filter(child -> child.name.equals(name)).toList();
    }

    /** Returns the text of the first child with this name, or null. */
    public @Nullable String childText(String name) {
        XmlElement child = child(name);
        return child == null ? null : child.text;
    }

    /** Not StAX, whose JDK reader prints a line to standard error for each invalid encoding. */
    private static SAXParser parser() throws SAXException {
        SAXParser parser;
        try {
            SAXParserFactory factory = SAXParserFactory.newDefaultNSInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            parser = factory.newSAXParser();
        } catch (ParserConfigurationException e) {
            throw new AssertionError(e);
        }
        // JDK 25 counts escapes such as &amp; as entities, and allows 100,000. The keys of one
        // request or listing can have more, and without a DTD no entity can expand.
        parser.setProperty("jdk.xml.maxGeneralEntitySizeLimit", "0");
        parser.setProperty("jdk.xml.totalEntitySizeLimit", "0");
        return parser;
    }

    /** Builds the tree, with limits on depth and element count. */
    private static final class TreeBuilder extends DefaultHandler {
        private record Content(StringBuilder text, List<XmlElement> children) {
            Content() {
                this(new StringBuilder(), new ArrayList<>());
            }
        }

        /** The document, and then the elements that have not ended. */
        private final List<Content> open = new ArrayList<>(List.of(new Content()));

        private final boolean decodesInstructions;
        private int elementCount;

        TreeBuilder(boolean decodesInstructions) {
            this.decodesInstructions = decodesInstructions;
        }

        @Override
        public void processingInstruction(String target, String data) {
            if (decodesInstructions && target.equals("char")) {
                open.getLast().text.append((char) Integer.parseInt(data, 16));
            }
        }

        @Override
        public void startElement(String uri, String name, String prefixed, Attributes attributes)
                throws SAXException {
            if (open.size() > DEPTH_MAX || ++elementCount > ELEMENTS_MAX) {
                throw new SAXException("too deep, or too many elements");
            }
            open.add(new Content());
        }

        @Override
        public void characters(char[] text, int start, int length) {
            open.getLast().text.append(text, start, length);
        }

        @Override
        public void endElement(String uri, String name, String prefixed) {
            Content ended = open.removeLast();
            open.getLast()
                    .children
                    .add(new XmlElement(name, ended.text.toString(), ended.children));
        }
    }
}
