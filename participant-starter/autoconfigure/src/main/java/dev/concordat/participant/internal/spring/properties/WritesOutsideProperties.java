package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.jdbc.connection.OutsideWrites;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Writes outside of any global transaction.
 *
 * @param writesOutside How to treat writes outside any global transaction: allow, warn (once per call site) or refuse.
 */
@ConfigurationProperties("concordat.participant")
public record WritesOutsideProperties(@DefaultValue("warn") OutsideWrites.Mode writesOutside) {}
