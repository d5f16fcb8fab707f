/** Resolves the settings that name a file or an SSL bundle, and reports an invalid one. */
@NullMarked
package dev.concordat.participant.internal.spring.settings;

import org.jspecify.annotations.NullMarked;
