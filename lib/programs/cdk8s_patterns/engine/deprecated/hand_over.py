"""Deprecated: use switchover.py."""
from ..member import switchover

main = switchover.main

if __name__ == '__main__':
    main()
