/*
 * Puts the stub above the programs' own memory. The functions that run as part of a program have fixed addresses, since
 * the hash of a run includes the address of each stop.
 */
ENTRY(_start)
SECTIONS {
  .text 0x6f0000001000 : {
    . = 0x020; *(.text.counted_unlock)
    . = 0x870; *(.text.vdso_clock_gettime)
    . = 0x9c0; *(.text.vdso_time)
    . = 0xa30; *(.text.vdso_gettimeofday)
    *(.text .text.*)
  }
  .rodata ALIGN(4096) : { *(.rodata .rodata.*) }
  .data ALIGN(4096) : { *(.data .data.* .got .got.plt) }
  .bss : { *(.bss .bss.*) }
  /DISCARD/ : { *(.note.*) }
}
