/** Connects the test kit to Spring's test context. */
@NullMarked
package dev.concordat.test.internal;

import org.jspecify.annotations.NullMarked;
