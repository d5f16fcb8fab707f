/** The test kit: runs global transactions in tests, without a coordinator process. */
@NullMarked
package dev.concordat.test;

import org.jspecify.annotations.NullMarked;
