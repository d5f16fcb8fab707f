package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.security.AllowedUrls;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A participant's callback URLs. */
record Links(Map<Relation, String> urls) {

    private static final String PARAMETER_SYNTAX =
            "\\s*+;\\s*+([\\w*-]++)\\s*+(?:=\\s*+(?:\"([^\"]*+)\"|([^\\s;,\"]*+)))?";
    private static final Pattern PARAMETER = Pattern.compile(PARAMETER_SYNTAX);
    private static final Pattern ORIGIN = Pattern.compile("^\\w+://[\\w.-]+");
    private static final Pattern LINK =
            Pattern.compile("\\G\\s*+<([^<>]*+)>((?:" + PARAMETER_SYNTAX + "){0,16})\\s*+(?:,|$)");

    Links {
        urls = Collections.unmodifiableMap(new TreeMap<>(urls));
    }

    /** Parses the value of a {@code Link} header, or a participant's base URL. Unknown relations are ignored. */
    static Links parse(String value) {
        String text = value.strip();
        Map<Relation, String> urls = new EnumMap<>(Relation.class);
        if (text.startsWith("http")) {
            Stream.of(Relation.COMPENSATE, Relation.COMPLETE, Relation.STATUS)
                    .forEach(relation -> add(urls, relation.wireName(), text + "/" + relation.wireName()));
            return new Links(urls);
        }
        Matcher link = LINK.matcher(text);
        for (int end = 0; end < text.length(); end = link.end()) {
            if (!link.find()) {
                throw LraException.invalid(
                        "The links are malformed: write <URL>; rel=\"compensate\", separated by commas.");
            }
            relationsIn(link.group(2)).forEach(relation -> add(urls, relation, link.group(1)));
        }
        return new Links(urls);
    }

    private static Stream<String> relationsIn(String parameters) {
        return PARAMETER
                .matcher(parameters)
                .results()
                .filter(parameter -> parameter.group(1).equalsIgnoreCase("rel"))
                .flatMap(parameter -> Stream.of(parameter.group(2), parameter.group(3)))
                .filter(Objects::nonNull)
                .flatMap(names -> Stream.of(names.split(" ", -1)));
    }

    private static void add(Map<Relation, String> urls, String name, String url) {
        if (name.equals("participant")) {
            add(urls, "compensate", url + "/compensate");
            add(urls, "complete", url + "/complete");
            add(urls, "status", url);
            add(urls, "forget", url);
        }
        for (Relation relation : Relation.values()) {
            if (relation.wireName().equalsIgnoreCase(name) && urls.put(relation, normalize(url)) != null) {
                throw LraException.invalid(
                        "There are two " + relation.wireName() + " links: join once for each participant.");
            }
        }
    }

    /**
     * Converts the host to lower case, merges the repeated slashes that JAX-RS clients produce for a resource at the
     * root, and encodes the query, in which Camel sends a saga's options as they are.
     */
    private static String normalize(String url) {
        int pathEnd = url.contains("?") ? url.indexOf('?') : url.length();
        String base = ORIGIN.matcher(url.substring(0, pathEnd))
                .replaceFirst(origin -> origin.group().toLowerCase(Locale.ROOT));
        return base.replaceAll("(?<!:)//+", "/") + AllowedUrls.encodeQuery(url.substring(pathEnd));
    }

    /** Returns these links after checking that the coordinator may call each of them. */
    Links checked(AllowedUrls allowed) {
        urls.forEach((relation, url) -> {
            LraLimit.LINK.check(url.length());
            String refusal = allowed.refusalOfLink(url);
            if (refusal != null) {
                throw LraException.invalid("The " + relation.wireName() + " link may not be called: " + refusal
                        + ". Nothing was changed.");
            }
        });
        return this;
    }

    /** Returns the URL that identifies the participant within an LRA. */
    String identity() {
        String url = urls.get(has(Relation.COMPENSATE) ? Relation.COMPENSATE : Relation.AFTER);
        if (url == null) {
            throw LraException.invalid(
                    "A participant needs a compensate or an after link: send <URL>; rel=\"compensate\".");
        }
        return url;
    }

    boolean has(Relation relation) {
        return urls.containsKey(relation);
    }

    Links overriddenBy(Links other) {
        Map<Relation, String> merged = new TreeMap<>(urls);
        merged.putAll(other.urls);
        return new Links(merged);
    }

    int length() {
        return urls.values().stream().mapToInt(String::length).sum();
    }

    String toHeader() {
        return urls.entrySet().stream()
                .map(link -> "<" + link.getValue() + ">; rel=\"" + link.getKey().wireName() + "\"")
                .collect(Collectors.joining(","));
    }
}
