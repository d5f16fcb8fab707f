package dev.concordat.participant.internal.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.ClassUtils;

/**
 * Reports at startup each {@link LibraryMember} that a library on the class path lacks. It only warns,
 * because the application may never use that part of the library.
 */
public final class MemberCheck {

    public static final String STARTER = "META-INF/concordat/starter-members";
    public static final String OUTBOX = "META-INF/concordat/outbox-members";

    private static final Logger LOG = LoggerFactory.getLogger(MemberCheck.class);

    private MemberCheck() {}

    /** Checks the members of the enums that a resource lists. */
    public static void check(String list, ClassLoader loader) {
        members(list, loader).stream()
                .flatMap(member -> member.lookup().problems().stream())
                .forEach(problem ->
                        LOG.warn("Global transactions that use a library's class will fail, problem={}", problem));
    }

    /** Returns the members of the enums that a resource lists, one name per line. */
    public static List<LibraryMember> members(String list, ClassLoader loader) {
        try {
            return new ClassPathResource(list, loader)
                    .getContentAsString(StandardCharsets.UTF_8)
                    .lines()
                    .map(name -> ClassUtils.resolveClassName(name, loader))
                    .flatMap(type -> Stream.of(type.getEnumConstants()).map(LibraryMember.class::cast))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
