import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;

static final Pattern LEGAL_FILE =
        Pattern.compile("(?i)(.*/)?[^/]*(licen[cs]e|notice|copying)[^/]*(?<!\\.class)");

static final Path SUPPLEMENT = Path.of("infra/dist/packaging/licences.txt");

static final String HEADER =
        """
        CyxCloud is licensed under the Apache License 2.0: see LICENSE.

        It includes an OpenJDK runtime, whose licences are in runtime/legal, and the libraries
        below, whose sources are on Maven Central. Native code for other platforms and jar
        signatures were removed. The licence and notice files in the libraries follow the list.

        """;

/**
 * Writes NOTICE into the distribution directory given as the argument, from its SBOM and its jars.
 * Runs in the checkout. Fails if a jar is not in the SBOM, or its licence or that text is missing.
 */
void main(String[] arguments) throws IOException {
    Path tree = Path.of(arguments[0]);
    Map<String, JsonNode> components = new HashMap<>();
    for (JsonNode one :
            Json.MAPPER.readTree(tree.resolve("sbom.cdx.json").toFile()).get("components")) {
        components.put(one.get("name").asText() + "-" + one.get("version").asText(), one);
    }
    String supplement = Files.readString(SUPPLEMENT);
    StringBuilder notice = new StringBuilder(HEADER);
    Map<String, List<String>> filesByText = new LinkedHashMap<>();
    for (String jar : new TreeSet<>(List.of(tree.resolve("lib").toFile().list()))) {
        JsonNode component = components.get(jar.replaceFirst("(-linux-\\w+)?\\.jar$", ""));
        if (component == null || component.path("licenses").isEmpty()) {
            throw new IOException(jar + " has no licence in the SBOM. Replace the library");
        }
        if (component.get("group").asText().equals("io.cyxcloud")) {
            continue;
        }
        notice.append("%s (%s)\n".formatted(jar, component.get("group").asText()));
        component.get("licenses").forEach(one -> notice.append("    " + describe(one) + "\n"));
        try (ZipFile zip = new ZipFile(tree.resolve("lib/" + jar).toFile())) {
            if (zip.stream().map(ZipEntry::getName).noneMatch(LEGAL_FILE.asMatchPredicate())
                    && !component.get("licenses").toString().contains("Apache")
                    && !supplement.contains(component.get("name").asText())) {
                throw new IOException(jar + " has no licence text. Add it to " + SUPPLEMENT);
            }
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (LEGAL_FILE.matcher(entry.getName()).matches()) {
                    String text = new String(zip.getInputStream(entry).readAllBytes()).strip();
                    filesByText
                            .computeIfAbsent(text, _ -> new ArrayList<>())
                            .add(jar + ": " + entry);
                }
            }
        }
    }
    filesByText.put(supplement.strip(), List.of("Further licences"));
    filesByText.forEach((text, files) ->
            notice.append(
                    "\n%s\n%s\n\n%s\n".formatted("=".repeat(80), String.join("\n", files), text)));
    Files.writeString(tree.resolve("NOTICE"), notice);
}

/** Returns a licence's name and, if the SBOM has it, its address. */
String describe(JsonNode licence) {
    return Stream.of("expression", "id", "name", "url")
            .flatMap(field -> licence.findValuesAsText(field).stream())
            .collect(Collectors.joining(" "));
}
