"""Deprecated: use switchover.py."""
import switchover

main = switchover.main

if __name__ == '__main__':
    main()
