/**
 * The startup check for mixed versions. It has its own artifact, on which the starters, the outbox and the test kit depend
 * directly, because in a mix the core may be that of a release without the check.
 */
@NullMarked
package dev.concordat.versioncheck;

import org.jspecify.annotations.NullMarked;
