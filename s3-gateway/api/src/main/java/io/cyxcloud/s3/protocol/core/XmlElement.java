package io.cyxcloud.s3.protocol.core;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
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
        TreeBuilder tree = new TreeBuilder();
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

        private int elementCount;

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
