/**
 * Recovery of in-doubt branches, lease renewal, and the checks that a database can prepare. This package never decides
 * an outcome.
 */
@NullMarked
package dev.concordat.participant.internal.recovery;

import org.jspecify.annotations.NullMarked;
