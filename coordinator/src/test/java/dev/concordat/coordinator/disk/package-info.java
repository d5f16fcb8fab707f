/** Per-test file systems that simulate full disks, frozen disks and power cuts. They require root. */
@NullMarked
package dev.concordat.coordinator.disk;

import org.jspecify.annotations.NullMarked;
